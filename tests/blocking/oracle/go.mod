module ordeal.invalid/oracle

go 1.19

require (
	example.invalid/library v0.0.0
	ordeal.invalid/blocking v0.0.0
	ordeal.invalid/ordeal v0.0.0
)

replace (
	ordeal.invalid/blocking => ../../../protocols/external/blocking
	ordeal.invalid/ordeal => ../../../protocols/external/go
)

replace example.invalid/library => ./library
