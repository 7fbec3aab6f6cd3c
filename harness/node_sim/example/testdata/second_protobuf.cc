// Stands in for another version of protobuf, with a function that each has.
namespace google::protobuf::internal {

// NOLINTNEXTLINE(misc-use-internal-linkage)
void OnShutdownRun(void (* /*function*/)(const void*), const void* /*data*/) {}

}  // namespace google::protobuf::internal
