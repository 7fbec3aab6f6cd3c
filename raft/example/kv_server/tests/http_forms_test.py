#!/usr/bin/env python3
"""The requests of ordinary HTTP clients (RFC 9110 and 9112), and their keys.

http_forms_test.py KV_SERVER KV
"""

import concurrent.futures
import email.utils
import gzip
import json
import socket
import time
import urllib.parse

from server_case import ServerCase, exchange, main


class OneServer(ServerCase):
    def setUp(self):
        super().setUp()
        self.server = self.cluster(1, "--timeout", "30000")
        self.port = self.server.ports[1]

    def connect(self):
        return self.enterContext(socket.create_connection(("127.0.0.1", self.port), 60))

    def ask(self, method, target, body=None, headers=None):
        return self.server.ask(1, method, target, body, headers, patience=60)

    def status(self, *request):
        return self.ask(*request)[0]

    def kv(self, *arguments):
        return super().kv("--servers", f"http://127.0.0.1:{self.port}", *arguments)


class FormsTest(OneServer):
    def test_bodies_that_would_be_stored_wrongly_are_refused(self):
        packed = gzip.compress(b"new")
        chunks = b"%x\r\n%s\r\n0\r\n\r\n" % (len(packed), packed)
        length = b"Content-Length: 3\r\n"
        self.ask("PUT", "/k", "old")
        for version, fields, body, status in (
            (b"1.1", b"Transfer-Encoding: gzip\r\n", b"new", 400),
            (b"1.1", b"Transfer-Encoding:\r\n", b"new", 400),
            (b"1.1", b"Transfer-Encoding: chunked, gzip\r\n", chunks, 400),
            (b"1.1", b"Transfer-Encoding: identity\r\n" + length, b"new", 400),
            (b"1.1", b"Transfer-Encoding: gzip, chunked\r\n", chunks, 501),
            (
                b"1.1",
                b"Transfer-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n",
                chunks,
                501,
            ),
            (b"1.0", b"Transfer-Encoding: chunked\r\n", chunks, 400),
            (b"1.1", b"Content-Range: bytes 0-2/9\r\n" + length, b"new", 400),
            (b"1.1", b"Content-Encoding: gzip\r\n" + length, b"new", 415),
            (b"1.1", b"Host: a\r\nHost: b\r\n" + length, b"new", 400),
        ):
            for target in (b"/k", b"/-/kv/k"):
                with self.subTest(fields=fields, target=target):
                    head = b"PUT %s HTTP/%s\r\n%s\r\n" % (target, version, fields)
                    self.assertEqual(exchange(self.connect(), head + body)[0], status)
                    self.assertEqual(self.ask("GET", "/k")[2], b"old")

    def test_chunk_framing_does_not_depend_on_the_version_of_boost(self):
        head = b"PUT /k HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
        body = b'1;name="\n"\r\nv\r\n0\r\n\r\n'
        self.assertEqual(exchange(self.connect(), head + body)[0], 400)
        stream = self.connect()
        body = b"1\r\nv\r\n0\r\nConnection: close\r\n\r\n"
        self.assertEqual(exchange(stream, head + body)[0], 204)
        self.assertEqual(exchange(stream, b"GET /k HTTP/1.1\r\n\r\n")[2], b"v")

    def test_head_has_the_fields_of_get_and_no_body(self):
        self.ask("PUT", "/k", "value")
        stream = self.connect()
        for target in b"/k /-/kv/k /-/kv/none /-/kv/?prefix= /-/members /-/livez".split():
            head, get = (
                exchange(stream, b"%s %s HTTP/1.1\r\n\r\n" % (method, target))
                for method in (b"HEAD", b"GET")
            )
            self.assertEqual(head[0], get[0])
            for name in ("Content-Length", "Content-Type", "ETag"):
                self.assertEqual(head[1][name], get[1][name])
        stream.sendall(b"HEAD /k HTTP/1.1\r\nConnection: close\r\n\r\n")
        self.assertTrue(stream.makefile("rb").read().endswith(b"Length: 5\r\n\r\n"))

    def test_http_1_0_is_told_when_the_connection_stays_open(self):
        stream = self.connect()
        for _ in range(2):
            request = b"GET /ready HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n"
            self.assertEqual(exchange(stream, request)[1]["Connection"], "keep-alive")
        exchange(stream, b"GET /ready HTTP/1.0\r\n\r\n")
        self.assertEqual(stream.recv(1), b"")

    def test_absolute_targets_leading_lines_and_dates(self):
        stream = self.connect()
        put = b"PUT HTTP://localhost:1/k?q HTTP/1.1\r\nHost: b\r\nContent-Length: 1\r\n\r\nv\r\n"
        self.assertEqual(exchange(stream, put)[0], 204)
        _, fields, body = exchange(stream, b"GET /k?q HTTP/1.1\r\n\r\n")
        self.assertEqual(body, b"v")
        sent = email.utils.parsedate_to_datetime(fields["Date"])
        self.assertEqual(email.utils.format_datetime(sent, usegmt=True), fields["Date"])
        self.assertAlmostEqual(sent.timestamp(), time.time(), delta=120)

    def test_conditions_on_writes(self):
        for method, name, field, absent, present in (
            ("PUT", "If-Match", "*", 412, 204),
            ("PUT", "If-Match", '"x", "a,b"', 412, 204),
            ("PUT", "If-Match", '"a", "b"', 412, 412),
            ("PUT", "If-Match", 'W/"a,b"', 412, 412),
            ("PUT", "If-None-Match", 'W/"a,b"', 204, 412),
            ("PUT", "If-None-Match", '"x"', 204, 204),
            ("DELETE", "If-Match", "*", 412, 204),
            ("DELETE", "If-None-Match", "*", 404, 412),
        ):
            for old, status in ((None, absent), (b"a,b", present)):
                with self.subTest(method=method, field=field, old=old):
                    self.ask("DELETE" if old is None else "PUT", "/-/kv/k", old)
                    new = b"new" if method == "PUT" else None
                    self.assertEqual(
                        self.status(method, "/-/kv/k", new, {name: field}), status
                    )
                    got = self.ask("GET", "/k")
                    self.assertEqual(
                        got[2] if got[0] == 200 else None, new if status == 204 else old
                    )

    def test_conditions_on_reads(self):
        self.ask("PUT", "/k", "v")
        for target in ("/k", "/-/kv/k"):
            for name, field, status in (
                ("If-None-Match", '"x", W/"v"', 304),
                ("If-None-Match", "*", 304),
                ("If-None-Match", '"x"', 200),
                ("If-None-Match", "unquoted", 200),
                ("If-Match", '"v"', 200),
                ("If-Match", '"x"', 412),
            ):
                got = self.ask("GET", target, None, {name: field})
                self.assertEqual((got[0], got[1]["ETag"]), (status, '"v"'), field)
        self.assertEqual(self.status("GET", "/none", None, {"If-Match": "*"}), 404)

    def test_compare_and_set_works_for_values_of_any_size(self):
        session = {"Client-Id": "1", "Client-Sequence": "1", "Client-Since": "1"}
        for size in (1024, 1025, 3000, 8 << 20):
            old, new = b"x" * size, b"x" * (size - 1) + b"y"
            self.ask("PUT", "/k", old)
            match = {"If-Match": self.ask("HEAD", "/k")[1]["ETag"]}
            self.assertEqual(self.status("PUT", "/k", new, match), 204)
            refused = self.ask("PUT", "/k", old, match)
            self.assertEqual(refused[0], 412)
            self.assertEqual(refused[1]["ETag"], self.ask("HEAD", "/k")[1]["ETag"])
        # A session keeps no value, so only the first response has its tag.
        self.assertIn("ETag", self.ask("PUT", "/k", "", match | session)[1])
        self.assertNotIn("ETag", self.ask("PUT", "/k", "", match | session)[1])
        self.ask("PUT", "/k", "x" * 100_000)
        self.assertEqual(self.kv("cas", "k", "x" * 99_999, "y").returncode, 1)
        self.assertEqual(self.kv("cas", "k", "x" * 100_000, "y").returncode, 0)

    def test_oversized_requests_get_a_status(self):
        head = b"PUT /k HTTP/1.1\r\nContent-Length: 900000000\r\n\r\n"
        self.assertEqual(exchange(self.connect(), head)[0], 413)
        self.assertEqual(self.status("PUT", "/k", b"x" * (100 << 20)), 413)
        self.assertEqual(self.status("PUT", "/k", iter([b"x" * (1 << 20)] * 40)), 413)
        self.assertEqual(self.status("GET", "/k", None, {"Cookie": "x" * 17000}), 431)
        self.assertEqual(self.status("GET", "/" + "k" * 17000), 414)

    def test_many_large_responses_at_once_are_complete_or_503(self):
        self.ask("PUT", "/k", b"x" * 8_000_000)
        streams = [self.connect() for _ in range(24)]
        for stream in streams:
            stream.sendall(b"GET /k HTTP/1.0\r\n\r\n")
        for stream in streams:
            stream.recv(1, socket.MSG_PEEK)
        with concurrent.futures.ThreadPoolExecutor(len(streams)) as pool:
            responses = list(pool.map(lambda one: one.makefile("rb").read(), streams))
        refused = [one for one in responses if not one.endswith(b"x" * 8_000_000)]
        self.assertIn(len(refused), range(1, len(streams)))
        for response in refused:
            self.assertRegex(response[:300], rb"(?s)^HTTP/1.1 503 .*Retry-After: 1")


class KeysTest(OneServer):
    def listed(self, query):
        body = self.ask("GET", f"/-/kv/?{query}")[2]
        return [pair["key"] for pair in json.loads(body)["pairs"]]

    def test_equivalent_spellings_name_one_key(self):
        name = "café/user:1@x y"
        self.assertEqual(self.kv("put", name, "0").returncode, 0)
        spellings = (
            urllib.parse.quote(name).encode(),
            urllib.parse.quote(name, safe="").lower().encode(),
            name.replace(" ", "%20").encode(),
        )
        for number, spelling in enumerate(spellings):
            put = b'PUT /-/kv/%s HTTP/1.1\r\nIf-Match: "%d"\r\n' % (spelling, number)
            put += b"Content-Length: 1\r\n\r\n%d" % (number + 1)
            self.assertEqual(exchange(self.connect(), put)[0], 204)
        self.server.kill(1)
        self.server.start(1)
        self.assertEqual(self.kv("list", "caf").stdout.decode(), f"{name}\t3\n")
        self.assertEqual(self.ask("GET", "/" + spellings[1].decode())[2], b"3")
        self.assertEqual(self.status("DELETE", "/-/kv/" + spellings[1].decode()), 204)
        self.assertEqual(self.kv("get", name).returncode, 1)

    def test_both_routes_name_one_key_and_a_delete_removes_it(self):
        for name in ("user%3A7", "caf%c3%a9", "a%2Fb", "%6b"):
            self.assertEqual(self.status("PUT", f"/-/kv/{name}", "old"), 204)
            self.assertEqual(self.status("PUT", f"/{name}", "new"), 204)
            self.assertEqual(self.kv("get", urllib.parse.unquote(name)).stdout, b"new")
            self.assertEqual(self.status("DELETE", f"/-/kv/{name}"), 204)
            for route in ("/", "/-/kv/"):
                self.assertEqual(self.status("GET", route + name), 404)
        self.ask("PUT", "/k?a=b", "v")
        self.assertEqual(self.listed("prefix="), ["/k%3Fa=b", "/ready"])

    def test_a_plus_in_a_query_is_a_space_whatever_is_stored(self):
        self.kv("put", "a b", "space")
        self.kv("put", "a+b", "plus")
        self.assertEqual(self.listed("prefix=a+"), ["/a%20b"])
        self.assertEqual(self.listed("prefix=a%2B"), ["/a+b"])
        self.assertEqual(self.status("GET", "/-/kv/?key=/a+b"), 404)
        self.assertEqual(self.ask("GET", "/-/kv/?key=/a%2Bb")[2], b"plus")
        self.assertEqual(self.status("GET", "/-/kv/?prefix=a%2"), 400)

    def test_prefixes_as_form_encoders_and_kv_write_them(self):
        names = ("app/db/host", "r&d/x", "a b", "c+d", "100%", "é")
        for name in names:
            self.kv("put", name, "v")
        for name in names:
            found = self.listed(urllib.parse.urlencode({"prefix": name[:6]}))
            self.assertEqual(list(map(urllib.parse.unquote, found)), ["/" + name])
            self.assertEqual(self.kv("list", name[:6]).stdout.decode(), f"{name}\tv\n")
        self.assertEqual(self.kv("list", "a+").stdout, b"")

    def test_every_stored_key_is_listed_unambiguously_and_can_be_addressed(self):
        stored = {
            b"/x%2f": b"\xff\x00",
            b"/x%2F": b"%FF%00",
            b"/x/": b"a\nforged\tline",
            b"/x?a=1&b+": b"",
            b"/x\xff": b"raw",
        }
        for key, value in stored.items():
            self.ask("PUT", "/-/kv/?key=" + urllib.parse.quote(key), value)

        def field(pair, name):
            if name in pair:
                return pair[name].encode()
            return urllib.parse.unquote_to_bytes(pair[f"{name}_percent_encoded"])

        pairs = json.loads(self.kv("list", "x", "--json").stdout)["pairs"]
        self.assertEqual(
            {field(pair, "stored_key"): field(pair, "value") for pair in pairs}, stored
        )
        self.assertEqual([field(pair, "key") for pair in pairs[:3]], [b"x/"] * 3)
        for key, value in stored.items():
            self.assertEqual(self.kv("get", "--exact", "--stale", key).stdout, value)
            self.assertEqual(self.kv("delete", "--exact", key).returncode, 0)
        self.assertEqual(
            json.loads(self.kv("list", "x", "--json").stdout), {"pairs": [], "pages": 1}
        )

    def test_a_list_of_several_pages_warns(self):
        self.assertEqual(self.kv("list").stderr, b"")
        for number in range(3):
            self.ask("PUT", f"/big+{number}", b"x" * 600_000)
        listed = self.kv("list", "big", "--json")
        self.assertIn(b"not one snapshot", listed.stderr)
        document = json.loads(listed.stdout)
        self.assertEqual((len(document["pairs"]), document["pages"]), (3, 2))


class RaftexampleTest(ServerCase):
    def keys(self, cluster):
        pairs = json.loads(cluster.retry("GET", "/-/kv/?prefix=a")[2])["pairs"]
        return {pair["key"]: pair["value"] for pair in pairs}

    def test_beside_raftexample_spellings_are_resolved_and_its_paths_stay_raw(self):
        cluster = self.cluster(1, "--compat", "raftexample")
        for value, target in enumerate(("/a%2db", "/-/kv/a%2db", "/-/kv/a%2Db")):
            self.assertEqual(cluster.retry("PUT", target, str(value))[0], 204)
        self.assertEqual(self.keys(cluster), {"/a%2db": "1", "/a-b": "2"})
        self.assertEqual(cluster.retry("PUT", "/a", "", {"If-Match": "*"})[0], 422)


if __name__ == "__main__":
    main()
