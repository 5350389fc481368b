package human

// This file holds the addresses of the documentation and the examples, for help texts and errors: most people who read
// those have the program without the repository.

const repository = "https://github.com/reckon-bench/reckon/"

// ExamplesPage is the address of the directory examples.
const ExamplesPage = repository + "tree/main/examples"

// ManualPage returns the address of the page of that name in docs.
func ManualPage(name string) string { return repository + "blob/main/docs/" + name + ".md" }
