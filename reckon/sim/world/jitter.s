// This file is empty. That it is here lets jitter.go declare functions whose bodies are the runtime's.
