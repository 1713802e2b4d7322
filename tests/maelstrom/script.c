/* See script.h. */
#include "tests/maelstrom/script.h"

#include <stdio.h>

#include "tests/cli/shell.h"

static const char program[] =
	"#!/bin/sh\n"
	"started=$(date +%%s%%6N)\n"
	"handle() { %s\n}\n"
	"while read -r line; do\n"
	"  rest=${line#*'\"src\":\"'}; src=${rest%%%%'\"'*}\n"
	"  rest=${line#*'\"dest\":\"'}; me=${rest%%%%'\"'*}\n"
	"  rest=${line#*'\"type\":\"'}; type=${rest%%%%'\"'*}\n"
	"  rest=${line#*'\"msg_id\":'}; id=${rest%%%%[,\\}]*}\n"
	"  members=; handle || continue\n"
	"  printf '{\"src\":\"%%s\",\"dest\":\"%%s\",\"body\":{\"type\":\"%%s_ok\",%%s"
	"\"in_reply_to\":%%s}}\\n' $me $src $type \"$members\" $id\n"
	"done\n";

int script_test(const char *handler, const char *options)
{
	char text[1500];

	snprintf(text, sizeof(text), program, handler);
	shell_file("node", text);
	snprintf(text, sizeof(text),
		 "chmod +x node; RUST_LOG=debug $ORDEAL maelstrom test --bin node --node-count 2 "
		 "--rate 10 --time-limit 2 --jobs 1 --no-plots %s",
		 options);
	return shell(text);
}
