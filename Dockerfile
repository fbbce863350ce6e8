# Builds the image for the engine's architecture, amd64 or arm64: docker build -t kraftsharp .
ARG BASE_IMAGE=debian:12-slim
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG VERSION=1.0.0

FROM ${SDK_IMAGE} AS sdk

FROM ${BASE_IMAGE} AS build
RUN apt-get -q update && apt-get -q -y install --no-install-recommends ca-certificates gcc jq libc6-dev zlib1g-dev
COPY --from=sdk /usr/share/dotnet /usr/share/dotnet
ENV PATH=/usr/share/dotnet:$PATH DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
# For a small VM: no C# compiler stays in memory beside the native one. That one does not fit into 4 GB, even with
# the workstation collector and DOTNET_GCConserveMemory.
ENV UseSharedCompilation=false
WORKDIR /source
COPY .editorconfig BannedSymbols.txt Directory.* global.json ./
COPY scripts/publish.sh scripts/
COPY scripts/lib/common.sh scripts/lib/
COPY src src
ARG VERSION
RUN sed -i "s|<Version>.*<|<Version>$VERSION<|" Directory.Build.props && bash scripts/publish.sh && rm -r artifacts/aot
COPY CHANGELOG.md Dockerfile LICENSE NOTICE ./
COPY scripts scripts
COPY packaging packaging
RUN bash scripts/publish/image.sh --from artifacts/native

# That script chooses the files. It also reads the following lines, to write the same image without an engine.
FROM scratch
COPY --from=build /source/artifacts/image/rootfs /
ARG VERSION
LABEL org.opencontainers.image.title=kraftsharp org.opencontainers.image.version=$VERSION
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/kafka/bin
USER appuser
EXPOSE 9092/tcp
# Compose gives an anonymous volume to a recreated container only if the new image declares it too.
VOLUME /var/lib/kafka/data
HEALTHCHECK --interval=5s --start-period=600s CMD ["/etc/kafka/docker/healthy"]
# Process 1 ignores SIGTERM until it has a handler, so the server is not process 1.
ENTRYPOINT ["/usr/bin/tini", "-s", "--", "/etc/kafka/docker/entrypoint"]
CMD ["/etc/kafka/docker/run"]
