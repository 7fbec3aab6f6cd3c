#include "raftproof_kit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef struct Buffer {
  char* data;
  size_t size;
  size_t capacity;
} Buffer;

typedef struct Entry {
  uint64_t term;
  int64_t command;
} Entry;

typedef struct Log {
  uint64_t first;  // 0: the harness has no copy.
  Buffer entries;  // Of Entry.
} Log;

typedef struct Option {
  const char* name;
  int64_t value;
  const char* text;
} Option;

typedef struct Failures {
  uint64_t skip;  // The storage calls that succeed first.
  uint64_t count;
} Failures;

static struct {
  int output;  // The original standard output; 0 before the first request.
  Buffer input;
  size_t consumed;  // The bytes of `input` that the current request occupies.
  char* cursor;     // The parser's position.
  KitRequest request;
  Buffer disk;  // Of KitBytes.
  Failures requested;
  Failures failures[kKitMaxNodes + 1];

  KitCluster cluster;
  Buffer begin;    // The begin request, into which the settings point.
  Buffer options;  // Of Option.

  Buffer reply;  // Empty unless a reply is due.
  KitStatus status;
  uint64_t state_hash;
  uint64_t voters;  // Bit id - 1.
  Buffer peers;     // As JSON.
  Log log;
  Log reported[kKitMaxNodes + 1];
} kit;

static const char kBase64[] =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

static void Require(bool condition, const char* problem) {
  if (condition) return;
  fprintf(stderr, "raftproof kit: %s\n", problem);
  exit(2);
}

// Returns space for `size` more bytes.
static char* Reserve(Buffer* buffer, size_t size) {
  if (buffer->size + size >= buffer->capacity) {
    buffer->capacity = 2 * (buffer->size + size) + 256;
    char* const grown = (char*)realloc(buffer->data, buffer->capacity);
    Require(grown != NULL, "out of memory");
    buffer->data = grown;
  }
  return buffer->data + buffer->size;
}

static void Append(Buffer* buffer, const void* data, size_t size) {
  if (size > 0) memcpy(Reserve(buffer, size), data, size);
  buffer->size += size;
}

// Writing replies. Every list element and object member ends with a comma,
// which Close removes from the last one.

static void Put(Buffer* out, const char* text) {
  Append(out, text, strlen(text));
}

static void Close(Buffer* out, const char* bracket) {
  if (out->data[out->size - 1] == ',') --out->size;
  Put(out, bracket);
}

static void PutNumber(Buffer* out, const char* prefix, uint64_t number) {
  char digits[21];
  size_t start = sizeof digits;
  digits[--start] = ',';
  do {
    digits[--start] = (char)('0' + number % 10);
    number /= 10;
  } while (number > 0);
  Put(out, prefix);
  Append(out, digits + start, sizeof digits - start);
}

static void PutUnlessZero(const char* key, uint64_t number) {
  if (number != 0) PutNumber(&kit.reply, key, number);
}

// Bytes outside ASCII are escaped one by one, as they may not be UTF-8.
static void PutString(const char* key, const char* text) {
  Put(&kit.reply, key);
  Put(&kit.reply, "\"");
  for (; *text != '\0'; ++text) {
    const unsigned char byte = (unsigned char)*text;
    char* out = Reserve(&kit.reply, 7);
    if (byte < ' ' || byte > '~' || byte == '"' || byte == '\\') {
      kit.reply.size += (size_t)snprintf(out, 7, "\\u%04x", byte);
    } else {
      *out = *text;
      ++kit.reply.size;
    }
  }
  Put(&kit.reply, "\",");
}

// Base64 without padding.
static void PutData(const void* data, size_t size) {
  Put(&kit.reply, "\"data\":\"");
  char* out = Reserve(&kit.reply, size / 3 * 4 + 4);
  unsigned bits = 0;
  int count = 0;
  for (size_t i = 0; i < size; ++i) {
    bits = bits << 8 | ((const unsigned char*)data)[i];
    for (count += 8; count >= 6;) *out++ = kBase64[bits >> (count -= 6) & 63];
  }
  if (count > 0) *out++ = kBase64[bits << (6 - count) & 63];
  kit.reply.size = (size_t)(out - kit.reply.data);
  Put(&kit.reply, "\"},");
}

void KitSend(uint64_t to, const void* data, size_t size, KitLabels labels) {
  PutNumber(&kit.reply, "{\"is\":\"send\",\"to\":", to);
  if (labels.kind != NULL) PutString("\"kind\":", labels.kind);
  PutUnlessZero("\"term\":", labels.term);
  PutUnlessZero("\"index\":", labels.index);
  PutUnlessZero("\"last\":", labels.last);
  if (labels.reject) Put(&kit.reply, "\"reject\":true,");
  PutData(data, size);
}

void KitApply(uint64_t command) {
  PutNumber(&kit.reply, "{\"is\":\"apply\",\"command\":", command);
  Close(&kit.reply, "},");
}

void KitRestore(const uint64_t* commands, size_t count) {
  Put(&kit.reply, "{\"is\":\"restore\",\"commands\":[");
  for (size_t i = 0; i < count; ++i) PutNumber(&kit.reply, "", commands[i]);
  Close(&kit.reply, "]},");
}

void KitAnswer(uint64_t call, uint64_t position) {
  PutNumber(&kit.reply, "{\"is\":\"answer\",\"call\":", call);
  PutNumber(&kit.reply, "\"position\":", position);
  Close(&kit.reply, "},");
}

void KitRefuse(uint64_t call) {
  PutNumber(&kit.reply, "{\"is\":\"refuse\",\"call\":", call);
  Close(&kit.reply, "},");
}

void KitPanic(const char* text) {
  PutString("{\"is\":\"panic\",\"text\":", text);
  Close(&kit.reply, "},");
}

void KitWrite(const void* record, size_t size) {
  Put(&kit.reply, "{\"is\":\"write\",");
  PutData(record, size);
}

void KitSync(void) { Put(&kit.reply, "{\"is\":\"sync\"},"); }

void KitFlush(void) { Put(&kit.reply, "{\"is\":\"flush\"},"); }

void KitAbort(void) { Put(&kit.reply, "{\"is\":\"abort\"},"); }

void KitShutdown(void) { Put(&kit.reply, "{\"is\":\"shutdown\"},"); }

bool KitStorageFails(void) {
  Failures* failures = &kit.failures[kit.request.node];
  if (failures->count == 0) return false;
  if (failures->skip > 0) {
    --failures->skip;
    return false;
  }
  --failures->count;
  Put(&kit.reply, "{\"is\":\"storage_error\"},");
  return true;
}

void KitReport(KitStatus status) { kit.status = status; }

void KitReportEntry(uint64_t term, int64_t command) {
  const Entry entry = {term, command};
  Append(&kit.log.entries, &entry, sizeof entry);
}

void KitReportVoter(uint64_t id) {
  Require(id >= 1 && id <= kKitMaxNodes, "a voter's id is out of range");
  kit.voters |= (uint64_t)1 << (id - 1);
}

void KitReportStateHash(uint64_t hash) { kit.state_hash = hash; }

void KitReportPeer(uint64_t id, uint64_t match, uint64_t next) {
  PutNumber(&kit.peers, "[", id);
  PutNumber(&kit.peers, "", match);
  PutNumber(&kit.peers, "", next);
  Close(&kit.peers, "],");
}

// Writes the entries that differ from `known`, and then updates `known`.
static void PutLog(Log* known) {
  const Entry* entries = (const Entry*)(void*)kit.log.entries.data;
  const size_t count = kit.log.entries.size / sizeof(Entry);
  const Entry* old = (const Entry*)(void*)known->entries.data;
  const size_t old_count = known->entries.size / sizeof(Entry);
  size_t same = 0;
  kit.log.first = kit.status.first;
  if (known->first != 0 && known->first <= kit.log.first) {
    const size_t compacted = kit.log.first - known->first;
    while (same < count && compacted + same < old_count &&
           memcmp(&entries[same], &old[compacted + same], sizeof(Entry)) == 0) {
      ++same;
    }
  }
  PutNumber(&kit.reply, "\"first\":", kit.log.first);
  PutNumber(&kit.reply, "\"from\":", kit.log.first + same);
  if (same < count) Put(&kit.reply, "\"log\":[");
  for (size_t i = same; i < count; ++i) {
    const int64_t command = entries[i].command;
    PutNumber(&kit.reply, "[", entries[i].term);
    PutNumber(&kit.reply, command < 0 ? "-" : "",
              command < 0 ? 0 - (uint64_t)command : (uint64_t)command);
    Close(&kit.reply, "],");
  }
  if (same < count) Close(&kit.reply, "],");
  const Log reusable = *known;
  *known = kit.log;
  kit.log = reusable;
}

static void PutStatus(void) {
  PutString("\"status\":{\"role\":", kit.status.role);
  PutNumber(&kit.reply, "\"term\":", kit.status.term);
  PutUnlessZero("\"vote\":", kit.status.vote);
  PutUnlessZero("\"leader\":", kit.status.leader);
  PutUnlessZero("\"commit\":", kit.status.commit);
  PutUnlessZero("\"before\":", kit.status.before);
  PutUnlessZero("\"state_hash\":", kit.state_hash);
  if (kit.status.first != 0) PutLog(&kit.reported[kit.request.node]);
  if (kit.voters != 0) {
    Put(&kit.reply, "\"voters\":[");
    for (uint64_t id = 1, rest = kit.voters; rest != 0; ++id, rest >>= 1) {
      if (rest & 1) PutNumber(&kit.reply, "", id);
    }
    Close(&kit.reply, "],");
  }
  if (kit.peers.size > 0) {
    Put(&kit.reply, "\"peers\":[");
    Append(&kit.reply, kit.peers.data, kit.peers.size);
    Close(&kit.reply, "],");
  }
  Close(&kit.reply, "},");
}

static void WriteReply(void) {
  for (size_t done = 0; done < kit.reply.size;) {
    const ssize_t written =
        write(kit.output, kit.reply.data + done, kit.reply.size - done);
    Require(written >= 0 || errno == EINTR, "cannot write the reply");
    if (written > 0) done += (size_t)written;
  }
  kit.reply.size = 0;
}

static void FinishReply(void) {
  Close(&kit.reply, "],");
  if (kit.status.role != NULL) PutStatus();
  Close(&kit.reply, "}\n");
  WriteReply();
  kit.status.role = NULL;
  kit.state_hash = 0;
  kit.voters = kit.peers.size = kit.log.entries.size = 0;
}

// Reading requests. Strings are decoded in place.

// Returns the next line, or NULL at the end of the input.
static char* ReadLine(void) {
  Buffer* in = &kit.input;
  Reserve(in, 0);
  memmove(in->data, in->data + kit.consumed, in->size -= kit.consumed);
  for (size_t searched = 0;;) {
    char* end = (char*)memchr(in->data + searched, '\n', in->size - searched);
    if (end != NULL) {
      *end = '\0';
      kit.consumed = (size_t)(end - in->data) + 1;
      return in->data;
    }
    searched = in->size;
    const ssize_t got = read(STDIN_FILENO, Reserve(in, 65536), 65536);
    Require(got >= 0 || errno == EINTR, "cannot read the request");
    Require(got != 0 || in->size == 0, "the input ends within a request");
    if (got == 0) return NULL;
    if (got > 0) in->size += (size_t)got;
  }
}

static char Peek(void) {
  while (*kit.cursor == ' ' || *kit.cursor == '\t' || *kit.cursor == '\r') {
    ++kit.cursor;
  }
  return *kit.cursor;
}

static bool Accept(char character) {
  if (Peek() != character) return false;
  ++kit.cursor;
  return true;
}

static bool AcceptWord(const char* word) {
  if (Peek() != *word || strncmp(kit.cursor, word, strlen(word)) != 0) {
    return false;
  }
  kit.cursor += strlen(word);
  return true;
}

// Returns whether a list or object has another element.
static bool More(char closing) {
  if (Accept(closing)) return false;
  Accept(',');
  return true;
}

static unsigned ParseCodeUnit(void) {
  char digits[5] = {0};
  strncpy(digits, kit.cursor, 4);
  Require(strspn(digits, "0123456789abcdefABCDEF") == 4, "bad \\u escape");
  kit.cursor += 4;
  return (unsigned)strtoul(digits, NULL, 16);
}

// Decodes the text after "\u" to UTF-8. Returns the end of the output.
static char* ParseCodePoint(char* out) {
  unsigned code = ParseCodeUnit();
  if (code >> 10 == 0xD800 >> 10 && strncmp(kit.cursor, "\\u", 2) == 0) {
    kit.cursor += 2;
    code = 0x10000 + ((code & 0x3FF) << 10) + (ParseCodeUnit() & 0x3FF);
  }
  int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
  *out++ = (char)(more == 0 ? code : 0xFF80u >> more | code >> 6 * more);
  while (more-- > 0) *out++ = (char)(0x80 | (code >> 6 * more & 0x3F));
  return out;
}

static char* ParseString(void) {
  static const char kEscapes[] = "\"\\/bfnrt";
  Require(Accept('"'), "expected a string in the request");
  char* const start = kit.cursor;
  char* out = start;
  for (char next; (next = *kit.cursor++) != '"';) {
    Require(next != '\0', "unterminated string in the request");
    if (next != '\\') {
      *out++ = next;
      continue;
    }
    next = *kit.cursor++;
    if (next == 'u') {
      out = ParseCodePoint(out);
    } else {
      const char* escape = strchr(kEscapes, next);
      Require(next != '\0' && escape != NULL, "bad escape in the request");
      *out++ = "\"\\/\b\f\n\r\t"[escape - kEscapes];
    }
  }
  *out = '\0';
  return start;
}

static const char* ParseKey(void) {
  const char* key = ParseString();
  Require(Accept(':'), "expected a colon in the request");
  return key;
}

// Booleans count as 0 and 1.
static int64_t ParseNumber(void) {
  if (AcceptWord("true")) return 1;
  if (AcceptWord("false") || AcceptWord("null")) return 0;
  const char* start = kit.cursor;
  const int64_t number = strtoll(start, &kit.cursor, 10);
  Require(kit.cursor != start, "expected a number in the request");
  return number;
}

static KitBytes ParseData(void) {
  static unsigned char values[256];  // Of the digits, plus 1.
  if (values['A'] == 0) {
    for (unsigned char i = 0; i < 64; ++i) values[(int)kBase64[i]] = i + 1;
  }
  char* text = ParseString();
  KitBytes bytes = {text, 0};
  unsigned bits = 0;
  int count = 0;
  for (const char* in = text; *in != '\0'; ++in) {
    const unsigned value = values[(unsigned char)*in];
    Require(value != 0, "the request has data that the kit did not write");
    bits = bits << 6 | (value - 1);
    count += 6;
    if (count >= 8) text[bytes.size++] = (char)(bits >> (count -= 8));
  }
  return bytes;
}

static void SkipValue(void) {
  size_t depth = 0;
  do {
    const char next = Peek();
    Require(next != '\0', "the request ends within a value");
    if (next == '"') {
      ParseString();
    } else {
      const size_t word = strcspn(kit.cursor, "\"[]{},:");
      Require(word > 0 || depth > 0 || next == '[' || next == '{',
              "expected a value in the request");
      kit.cursor += word > 0 ? word : 1;
      if (next == '[' || next == '{') ++depth;
      if (next == ']' || next == '}') --depth;
    }
  } while (depth > 0);
}

static bool Is(const char* a, const char* b) {
  return *a == *b && strcmp(a, b) == 0;
}

// Parses the value of `key` if that is a field of the begin request.
static bool ParseSetting(const char* key) {
  KitCluster* cluster = &kit.cluster;
  if (Is(key, "election_tick")) {
    cluster->election_tick = (uint64_t)ParseNumber();
  } else if (Is(key, "heartbeat_tick")) {
    cluster->heartbeat_tick = (uint64_t)ParseNumber();
  } else if (Is(key, "state_hash")) {
    cluster->wants_state_hash = ParseNumber() != 0;
  } else if (Is(key, "folder")) {
    cluster->folder = ParseString();
  } else if (Is(key, "voters") && Accept('[')) {
    while (More(']')) {
      Require(cluster->voter_count < kKitMaxNodes, "too many voters");
      cluster->voters[cluster->voter_count++] = (uint64_t)ParseNumber();
    }
  } else if (Is(key, "options") && Accept('{')) {
    while (More('}')) {
      Option option = {ParseKey(), 0, ""};
      if (Peek() == '"') {
        option.text = ParseString();
      } else {
        option.value = ParseNumber();
      }
      Append(&kit.options, &option, sizeof option);
    }
  } else {
    return false;
  }
  return true;
}

// Parses the value of `key` if that is a field of KitRequest.
static bool ParseField(const char* key) {
  KitRequest* request = &kit.request;
  uint64_t* number = Is(key, "node")      ? &request->node
                     : Is(key, "from")    ? &request->from
                     : Is(key, "call")    ? &request->call
                     : Is(key, "command") ? &request->command
                     : Is(key, "seed")    ? &request->seed
                     : Is(key, "keep")    ? &request->keep
                     : Is(key, "peer")    ? &request->peer
                     : Is(key, "skip")    ? &kit.requested.skip
                     : Is(key, "count")   ? &kit.requested.count
                                          : NULL;
  if (number != NULL) {
    *number = (uint64_t)ParseNumber();
  } else if (Is(key, "data")) {
    request->data = ParseData();
  } else if (Is(key, "up")) {
    request->up = ParseNumber() != 0;
  } else if (Is(key, "how")) {
    const char* how = ParseString();
    request->how = Is(how, "voter")     ? kKitVoter
                   : Is(how, "learner") ? kKitLearner
                                        : kKitRemove;
    Require(request->how != kKitRemove || Is(how, "remove"), "unknown change");
  } else if (Is(key, "disk") && Accept('[')) {
    for (kit.disk.size = 0; More(']'); ++request->disk_count) {
      const KitBytes record = ParseData();
      Append(&kit.disk, &record, sizeof record);
    }
    request->disk = (const KitBytes*)(void*)kit.disk.data;
  } else {
    return false;
  }
  return true;
}

// Calls `parse` for each field of `line`. Returns the value of "do".
static const char* ParseLine(char* line, bool (*parse)(const char*)) {
  const char* name = "";
  kit.cursor = line;
  Require(Accept('{'), "the request is not a JSON object");
  while (More('}')) {
    const char* key = ParseKey();
    if (AcceptWord("null")) continue;
    if (Is(key, "do")) {
      name = ParseString();
    } else if (!parse(key)) {
      SkipValue();
    }
  }
  return name;
}

static KitKind KindNamed(const char* name) {
  static const char* const kNames[] = {
      "begin", "start",   "stop",   "tick",     "deliver", "call", "flushed",
      "read",  "compact", "change", "transfer", "link",    "fail", "lost"};
  size_t kind = 0;
  while (kind <= kKitLost && !Is(name, kNames[kind])) ++kind;
  Require(kind <= kKitLost, "unknown request");
  return (KitKind)kind;
}

// Parses `line`, a begin request, into memory that outlives the request.
static void Begin(const Buffer* line) {
  kit.begin.size = kit.options.size = 0;
  Append(&kit.begin, line->data, line->size);
  memset(&kit.cluster, 0, sizeof kit.cluster);
  kit.cluster.folder = "";
  ParseLine(kit.begin.data, ParseSetting);
}

static void Greet(const char* hello) {
  for (; *hello != '\0'; ++hello) {
    if (*hello != '\n') Append(&kit.reply, hello, 1);
  }
  Put(&kit.reply, "\n");
  WriteReply();
}

const KitRequest* KitNext(const char* hello) {
  static Buffer unparsed;
  if (kit.output == 0) {
    kit.output = dup(STDOUT_FILENO);
    Require(kit.output > 0 && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0,
            "cannot redirect standard output");
  }
  if (kit.reply.size > 0) FinishReply();
  for (char* line; (line = ReadLine()) != NULL;) {
    KitRequest* request = &kit.request;
    unparsed.size = 0;
    Append(&unparsed, line, kit.consumed);
    memset(request, 0, sizeof *request);
    memset(&kit.requested, 0, sizeof kit.requested);
    const char* name = ParseLine(line, ParseField);
    if (Is(name, "hello")) {
      Greet(hello);
      continue;
    }
    request->kind = KindNamed(name);
    Require(request->node <= kKitMaxNodes &&
                (request->node > 0 || request->kind == kKitBegin),
            "the request's node is out of range");
    if (request->kind == kKitBegin) Begin(&unparsed);
    if (request->kind == kKitStart) kit.reported[request->node].first = 0;
    if (request->kind == kKitStart || request->kind == kKitFail) {
      kit.failures[request->node] = kit.requested;
    }
    Put(&kit.reply, "{\"events\":[");
    return request;
  }
  return NULL;
}

const KitCluster* KitSettings(void) { return &kit.cluster; }

static Option FindOption(const char* name) {
  const Option* options = (const Option*)(void*)kit.options.data;
  const Option unset = {name, 0, ""};
  for (size_t i = 0; i < kit.options.size / sizeof(Option); ++i) {
    if (Is(options[i].name, name)) return options[i];
  }
  return unset;
}

int64_t KitOption(const char* name) { return FindOption(name).value; }

const char* KitStringOption(const char* name) { return FindOption(name).text; }
