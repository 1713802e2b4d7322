// The domain .invalid is reserved, so only a replace directive can resolve these paths.
module ordeal.invalid/blocking

go 1.19

require ordeal.invalid/ordeal v0.0.0

replace ordeal.invalid/ordeal => ../go
