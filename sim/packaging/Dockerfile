# An image with Ordeal, and with the tools that its C and Python projects need. Build it from the
# top of the source tree. See sim/docs/reference/containers.md.
ARG BASE=gcc:16

FROM ${BASE} AS tools
# More groups of dependencies.sh, such as "go".
ARG EXTRA_GROUPS=
COPY sim/packaging/dependencies.sh /tmp/
# The group "test" has Python and Git.
RUN apt-get update && \
    apt-get install -y --no-install-recommends ca-certificates make && \
    /tmp/dependencies.sh install build plots viewer libdw test libpython ${EXTRA_GROUPS} && \
    apt-get clean && rm -r /tmp/dependencies.sh /var/lib/apt/lists/*

FROM tools AS build
# The number of parallel jobs. By default, the Makefile chooses it.
ARG JOBS=
COPY . /source
RUN make -C /source ${JOBS:+-j$JOBS} install DESTDIR=/staged

FROM tools
COPY --from=build /staged /
WORKDIR /work
CMD ["bash"]
