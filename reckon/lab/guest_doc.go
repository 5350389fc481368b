package lab

// The code in guest*.go is the side that runs in the virtual machine: its first process, which runs a
// job, stops the machine where it is to stop, and answers what the host asks then. Both sides share a [Region].

// GuestRole is the path of the machine's first program, which is reckon's own binary under this name; its
// main is [Main].
const GuestRole = "/lab-init"

// GuestProgram is the path of reckon's binary in the machine.
const GuestProgram = "/bin/reckon"

// guestOut is the directory in the machine where the job starts, and whose files are brought back.
const guestOut = "/out"
