# shellcheck shell=sh
# Functions that make the tests of the SDKs cheaper. sdk.sh, sdk_install.sh and library.sh source it.

# Prints $2 at TEST_LEVEL=all, and otherwise $1.
by_level() {
	if [ "${TEST_LEVEL-}" = all ]; then echo "$2"; else echo "$1"; fi
}

# Gives the Rust project in the working directory the compiled crates that the SDK depends on, and
# turns optimization off. The steps build these crates once, beside their own folders. $1 is the
# folder of the step.
share_crates() {
	export CARGO_PROFILE_DEV_OPT_LEVEL=0 CARGO_PROFILE_DEV_DEBUG=1
	crates=${1%/*}/shared-crates
	mkdir -p "$crates"
	(
		cd "$crates" && flock 9 || exit
		: >lib.rs
		printf '%s\n' '[package]' 'name = "shared"' 'version = "0.1.0"' '[lib]' 'path = "lib.rs"' \
			'[dependencies]' 'base64 = "*"' 'serde_json = "1"' '[workspace]' \
			'[profile.dev]' 'incremental = false' >Cargo.toml
		rm -f Cargo.lock
		cargo build --offline --target-dir target \
			--config 'source.crates-io.replace-with="debian"' \
			--config 'source.debian.directory="/usr/share/cargo/registry"' &&
			cp -a target "$OLDPWD"
	) 9>"$crates/lock"
}
