# Ubuntu 24.04 has the libraries in the versions of Debian 12.
FROM gcr.io/oss-fuzz-base/base-builder:ubuntu-24-04
RUN apt-get update && apt-get install -y --no-install-recommends \
    libboost1.83-dev libcli11-dev libfmt-dev libisal-dev libprotobuf-dev \
    libssl-dev libxxhash-dev nlohmann-json3-dev protobuf-compiler \
    rapidjson-dev zlib1g-dev
RUN git clone --depth 1 https://github.com/OWNER/raftproof.git $SRC/raftproof
RUN ln -sf $SRC/raftproof/ci/oss-fuzz/build.sh $SRC/build.sh
WORKDIR $SRC/raftproof
