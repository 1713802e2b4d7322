#!/bin/sh
# Installs an SDK with its usual tool, from a path and from a local Git repository, and runs the
# template of `ordeal init` with it. It needs no network.
#
#     tests/external/sdk_install.sh ORDEAL python|go|rust|java DIRECTORY
set -eux
# shellcheck source=/dev/null
. tests/external/toolchains.sh
ordeal=$(realpath "$1")
language=$2
rm -rf "$3"
mkdir -p "$3/ordeal.git"
# The templates are included, because Cargo reads every Cargo.toml of a repository.
cp -R --parents protocols/external sim/cli/template "$3/ordeal.git"
cd "$3"
top=$PWD
repository=$top/ordeal.git
sdk=$repository/protocols/external/$language
export GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL="$top/gitconfig"
git config --global protocol.allow never
git config --global protocol.file.allow always
git config --global user.name test
git config --global user.email test@ordeal.invalid
git -C "$repository" init -q
git -C "$repository" add .
git -C "$repository" commit -qm SDKs

# Enters a new project that has no copy of the SDK.
project() {
	"$ordeal" init "$top/$1" --language "$language"
	cd "$top/$1"
	rm -rf sdk ordeal.py
}

holds() {
	"$ordeal" run scenario.yaml --seed 1 --until 200 --no-plots "$@"
}

install_python() {
	for source in "$sdk" "git+file://$repository#subdirectory=protocols/external/python"; do
		project "from-$(echo "$source" | cut -c 1-3 | tr -d /)"
		/usr/bin/python3 -m pip install --no-index --no-build-isolation --no-cache-dir \
			--target site "$source"
		holds --exec 'PYTHONPATH=site /usr/bin/python3 node.py'
	done
	cp "$repository/sim/cli/template/python/blocking/node.py" .
	/usr/bin/python3 -m pip install --no-index --no-build-isolation --no-cache-dir \
		--target site "$sdk/../asyncio"
	holds --exec 'PYTHONPATH=site /usr/bin/python3 node.py'
	[ -z "$(git -C "$repository" status --porcelain)" ]
}

install_go() {
	module=ordeal.invalid/ordeal
	export GOPROXY=off GOFLAGS=-modcacherw GOMODCACHE="$top/modules"
	project from-path
	go mod edit -replace "$module=$sdk"
	make node
	holds

	project with-old-import
	sed -i "s|$module|ordeal|" node.go go.mod
	go mod edit -replace "ordeal=$sdk"
	make node
	holds

	project from-git
	git config --global "url.file://$repository.insteadOf" https://git.invalid/ordeal
	go mod edit -replace "$module=git.invalid/ordeal.git/protocols/external/go@HEAD"
	GOPRIVATE=git.invalid go mod tidy
	make node
	holds
}

install_rust() {
	export CARGO_HOME="$top/cargo"
	mkdir "$CARGO_HOME"
	printf '%s\n' '[source.crates-io]' 'replace-with = "debian"' '[source.debian]' \
		'directory = "/usr/share/cargo/registry"' >"$CARGO_HOME/config.toml"
	project from-path-and-git
	share_crates "$top"
	for source in "path = \"$sdk\"" "git = \"file://$repository\""; do
		sed -i -e "s|^ordeal = .*|ordeal = { $source }|" Cargo.toml
		cargo build
		holds
	done
	grep 'source = "git+file:' Cargo.lock
}

# Prints the block of the SDKs' README that belongs in the file $1.
recipe() {
	awk -v file="$1" '/^```/ { on = $2 == file; next } on' "$sdk/../README.md"
}

# Enters a new project with the layout of Maven and Gradle.
java_project() {
	project "$1"
	mkdir -p src/test/java
	mv src/Replica.java src/test/java
}

install_java() {
	export JAVA_TOOL_OPTIONS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1'
	export MAVEN_OPTS="-Dmaven.repo.local=$top/maven" GRADLE_USER_HOME="$top/gradle"
	cp -Rs /usr/share/maven-repo "$top/maven"
	java_project with-maven
	mvn --offline -q -f "$sdk" install
	[ -z "$(git -C "$repository" status --porcelain)" ]
	text=$(recipe pom.xml)
	cat >pom.xml <<-END
		<project>
		<modelVersion>4.0.0</modelVersion>
		<groupId>test</groupId><artifactId>node</artifactId><version>1</version>
		<properties><maven.compiler.release>17</maven.compiler.release></properties>
		<dependencies>$text</dependencies>
		</project>
	END
	mvn --offline -q test-compile
	holds --exec "java -cp 'target/test-classes:$top/maven/invalid/ordeal/ordeal/1.0.0/*' Replica"

	java_project with-gradle
	text=$(recipe build.gradle)
	cat >build.gradle <<-END
		apply plugin: 'java'
		compileTestJava.options.compilerArgs += ['--release', '17']
		$text
	END
	PATH=${ordeal%/*}:$PATH gradle --offline --no-daemon -q ordealClasspath
	holds --exec 'java @build/ordeal.args Replica'
}

case $language in
python) install_python ;;
go) install_go ;;
rust) install_rust ;;
java) install_java ;;
*) exit 2 ;;
esac
