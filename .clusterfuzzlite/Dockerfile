# As ci/oss-fuzz/Dockerfile, with the tree as it is.
FROM gcr.io/oss-fuzz-base/base-builder:ubuntu-24-04
RUN apt-get update && apt-get install -y --no-install-recommends \
    libboost1.83-dev libcli11-dev libfmt-dev libisal-dev libprotobuf-dev \
    libssl-dev libxxhash-dev nlohmann-json3-dev protobuf-compiler \
    rapidjson-dev zlib1g-dev
COPY . $SRC/raftproof
COPY .clusterfuzzlite/build.sh $SRC/build.sh
WORKDIR $SRC/raftproof
