module ordeal.invalid/mitlab

go 1.19
