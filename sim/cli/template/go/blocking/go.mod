module node

go 1.19

require (
	ordeal.invalid/blocking v0.0.0
	ordeal.invalid/ordeal v0.0.0
)

replace ordeal.invalid/blocking => ./blocking

replace ordeal.invalid/ordeal => ./sdk
