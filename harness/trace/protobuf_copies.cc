#include "harness/trace/protobuf_copies.h"

#include <dlfcn.h>
#include <link.h>

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace harness {
namespace {

// google::protobuf::internal::OnShutdownRun, which every version defines.
constexpr const char* kProtobufSymbol =
    "_ZN6google8protobuf8internal13OnShutdownRunEPFvPKvES3_";

constexpr const char* kProtobufRemedy =
    "Build Raftproof with your protobuf: in MODULE.bazel, add\n"
    "  system = use_extension(\"@raftproof//ci/bazel:extensions.bzl\", "
    "\"system\")\n"
    "  override_repo(system, com_google_protobuf = \"protobuf\")\n"
    "For other builds, see \"Your own protobuf\" in docs/install.md.\n";

// The program's own name is empty.
std::vector<std::string> LoadedFiles() {
  std::vector<std::string> files;
  dl_iterate_phdr(
      [](dl_phdr_info* file, size_t, void* list) {
        static_cast<std::vector<std::string>*>(list)->emplace_back(
            file->dlpi_name);
        return 0;
      },
      &files);
  return files;
}

// Returns the file whose protobuf `file` finds first, or an empty string.
std::string ProtobufOf(const std::string& file) {
  void* const handle =
      dlopen(file.empty() ? nullptr : file.c_str(), RTLD_LAZY | RTLD_NOLOAD);
  if (handle == nullptr) return "";
  const void* const address = dlsym(handle, kProtobufSymbol);
  Dl_info found{};
  std::string path;
  if (address != nullptr && dladdr(address, &found) != 0) {
    path = found.dli_fname;
  }
  dlclose(handle);
  return path;
}

// The lite runtime is a part of the full one of the same version.
std::string FullRuntimeOf(std::string path) {
  constexpr std::string_view kLite = "-lite.so";
  const size_t lite = path.rfind(kLite);
  return lite == std::string::npos ? path
                                   : path.replace(lite, kLite.size(), ".so");
}

}  // namespace

void RequireOneProtobuf() {
  std::set<std::string> copies;
  for (const std::string& file : LoadedFiles()) {
    copies.insert(FullRuntimeOf(ProtobufOf(file)));
  }
  copies.erase("");
  if (copies.size() < 2) return;
  std::string message = "This program holds several copies of protobuf, in:\n";
  for (const std::string& copy : copies) message += "  " + copy + "\n";
  std::fputs((message + kProtobufRemedy).c_str(), stderr);
  std::_Exit(2);  // The copies' destructors could crash.
}

}  // namespace harness
