/*
 * Builds the tree from libyaml's events.
 *
 * One thing is read more kindly than by YAML: inside {} and [] a comma ends a plain scalar, so that
 * `{latency: uniform(1ms, 5ms)}` would fall apart into `latency: uniform(1ms` and `5ms)`. A text
 * with an open parenthesis is joined again with what follows its comma.
 */
#include "sim/scenario/yaml/tree.h"
#include "sim/base/array.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/base/version.h"
#include "sim/scenario/yaml/anchors.h"

#include <elf.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

struct builder {
	yaml_parser_t parser;
	struct complaints *complaints;
	const char *text, *end;
	struct anchors anchors;
	struct node *discarded;
	bool failed; /* nothing that follows can be understood */
};

/* ---- Bytes that no text has ------------------------------------------------------------------ */

static bool printable(const char *text, size_t size)
{
	for (size_t at = 0, step; at < size; at += step)
		if (!(step = text_character(text + at, size - at)))
			return false;
	return true;
}

/* Recognizes an ELF file, and other data that has several zero bytes. */
static bool is_binary(const char *text, size_t size, struct complaints *complaints)
{
	const char *zero = memchr(text, 0, size);

	if (size >= SELFMAG && !memcmp(text, ELFMAG, SELFMAG))
		complain(complaints, 0, 0,
			 "this is a compiled file, not a scenario; pass a plug-in with --plugin "
			 "FILE, or a program with --exec COMMAND");
	else if (zero && zero != memrchr(text, 0, size))
		complain(complaints, 0, 0,
			 "this is a binary file; accepted: a scenario in YAML (a plug-in is passed "
			 "with --plugin FILE)");
	else
		return false;
	return true;
}

/* A comment may be in any encoding. text_node() refuses such bytes if the # is part of a value. */
static bool is_text(const char *text, size_t size, struct complaints *complaints)
{
	unsigned line = 1, column = 1;
	bool follows_hash = false;

	if (is_binary(text, size, complaints))
		return false;
	for (size_t at = 0, step; at < size; at += step) {
		follows_hash = text[at] == '#' || (follows_hash && !strchr("\r\n", text[at]));
		step = text_character(text + at, size - at);
		if (!step && follows_hash && (unsigned char)text[at] >= 0x80)
			step = 1;
		if (!step) {
			complain(complaints, line, column,
				 "invalid byte 0x%02X; accepted: UTF-8 text without control "
				 "characters",
				 (unsigned char)text[at]);
			return false;
		}
		column++;
		if (text[at] == '\n') {
			line++;
			column = 1;
		}
	}
	return true;
}

/* ---- Events ---------------------------------------------------------------------------------- */

static void complain_at(struct builder *builder, yaml_mark_t mark, const char *what)
{
	complain(builder->complaints, (unsigned)mark.line + 1, (unsigned)mark.column + 1, "%s",
		 what);
}

/* Does the line begin with a tab? YAML wants spaces, and says so in words that help nobody. */
static bool begins_with_tab(const char *text, const char *end, size_t line)
{
	for (; line && text < end; text++)
		line -= *text == '\n';
	while (text < end && *text == ' ')
		text++;
	return text < end && *text == '\t';
}

/* False at an error, which has been complained about. */
static bool next_event(struct builder *builder, yaml_event_t *event)
{
	const yaml_parser_t *parser = &builder->parser;

	if (builder->failed)
		return false;
	if (yaml_parser_parse(&builder->parser, event))
		return true;
	if (parser->error == YAML_MEMORY_ERROR)
		out_of_memory();
	if (begins_with_tab(builder->text, builder->end, parser->problem_mark.line))
		complain_at(builder, parser->problem_mark,
			    "this line is indented with a tab; accepted: spaces");
	else if (parser->context && !strcmp(parser->context, "while scanning an alias"))
		complain_at(builder, parser->context_mark,
			    "invalid YAML: * starts an alias; accepted: a value in quotes, as in "
			    "\"*.wal\"");
	else if (parser->problem && parser->context)
		complain(builder->complaints, (unsigned)parser->problem_mark.line + 1,
			 (unsigned)parser->problem_mark.column + 1,
			 "invalid YAML: %s, %s that starts on line %u", parser->problem,
			 parser->context, (unsigned)parser->context_mark.line + 1);
	else
		complain(builder->complaints, (unsigned)parser->problem_mark.line + 1,
			 (unsigned)parser->problem_mark.column + 1, "invalid YAML: %s",
			 parser->problem ? parser->problem : "syntax error");
	builder->failed = true;
	return false;
}

static struct node *new_node(enum node_kind kind, yaml_mark_t mark)
{
	struct node *node = array_new(1, sizeof(*node));

	node->kind = kind;
	node->line = (unsigned)mark.line + 1;
	node->column = (unsigned)mark.column + 1;
	return node;
}

void tree_free(struct node *node)
{
	while (node) {
		struct node *next = node->next;

		tree_free(node->first);
		tree_free(node->value);
		free(node->text);
		free(node);
		node = next;
	}
}

/* Keeps a node that is not part of the tree until the end: an anchor may refer to it. */
static void discard(struct builder *builder, struct node *node)
{
	node->next = builder->discarded;
	builder->discarded = node;
}

static void refuse_tag(struct builder *builder, yaml_mark_t mark, const void *tag)
{
	if (tag)
		complain_at(builder, mark,
			    "YAML tags (!) are not supported; accepted: a value without a tag");
}

static struct node *text_node(struct builder *builder, const yaml_event_t *event)
{
	struct node *node = new_node(NODE_TEXT, event->start_mark);
	yaml_scalar_style_t style = event->data.scalar.style;

	refuse_tag(builder, event->start_mark, event->data.scalar.tag);
	node->text = copy_text((const char *)event->data.scalar.value);
	if (!printable((const char *)event->data.scalar.value, event->data.scalar.length)) {
		complain_at(builder, event->start_mark,
			    "this value has an invalid byte or escape sequence; accepted: UTF-8 "
			    "text without control characters");
		node->kind = NODE_BROKEN;
	}
	/* Block scalars (| and >) end with line breaks, which most keys ignore. */
	size_t size = strlen(node->text);
	while (style != YAML_PLAIN_SCALAR_STYLE && size && node->text[size - 1] == '\n') {
		node->text[--size] = 0;
		node->final_newlines++;
	}
	node->open = style == YAML_PLAIN_SCALAR_STYLE;
	return node;
}

static struct node *build(struct builder *, yaml_event_t *, unsigned depth);

static bool unclosed(const struct node *node)
{
	int depth = 0;

	if (!node || node->kind != NODE_TEXT || !node->open)
		return false;
	for (const char *at = node->text; *at; at++)
		depth += (*at == '(') - (*at == ')');
	return depth > 0;
}

static void join(struct node *node, const char *rest)
{
	struct text joined = {0};

	text_add(&joined, "%s, %s", node->text, rest);
	free(node->text);
	node->text = joined.bytes;
}

static struct node *build_list(struct builder *builder, const yaml_event_t *begin, unsigned depth)
{
	struct node *list = new_node(NODE_LIST, begin->start_mark), **end = &list->first,
		    *last = NULL;
	bool flow = begin->data.sequence_start.style == YAML_FLOW_SEQUENCE_STYLE;
	yaml_event_t event;

	refuse_tag(builder, begin->start_mark, begin->data.sequence_start.tag);
	while (next_event(builder, &event)) {
		bool over = event.type == YAML_SEQUENCE_END_EVENT;
		struct node *item = over ? NULL : build(builder, &event, depth + 1);

		yaml_event_delete(&event);
		if (!item)
			break;
		if (flow && unclosed(last) && item->kind == NODE_TEXT && item->open) {
			join(last, item->text);
			discard(builder, item);
			continue;
		}
		*end = last = item;
		end = &item->next;
		list->count++;
	}
	return list;
}

/* Complains about keys that cannot stand in this map; false where the key is none at all. */
static bool sound_key(struct builder *builder, const struct node *map, const struct node *key)
{
	char shown[QUOTE_MAX];
	const struct node *before;

	if (key->kind == NODE_BROKEN)
		return false;
	if (key->kind != NODE_TEXT) {
		complain(builder->complaints, key->line, key->column,
			 "a key cannot be a list or a mapping; accepted: `key: value`");
		return false;
	}
	if ((before = tree_key(map, key->text))) {
		complain(builder->complaints, key->line, key->column,
			 "duplicate key \"%s\", first used on line %u; accepted: each key once",
			 quote(key->text, shown), before->line);
		return false;
	}
	if (map->count == MAP_KEYS_MAX) {
		complain(builder->complaints, key->line, key->column,
			 "too many keys in one mapping; accepted: at most %d", MAP_KEYS_MAX);
		builder->failed = true;
		return false;
	}
	return true;
}

/* Replaces the merge key of a complete mapping, if it has one, by the keys that it refers to. */
static void resolve_merge_key(struct builder *builder, struct node *map)
{
	struct node *key = tree_key(map, "<<"), **link = &map->first;

	if (!key || builder->failed)
		return;
	while (*link != key)
		link = &(*link)->next;
	*link = key->next;
	map->count--;
	discard(builder, key);
	builder->failed = !anchors_merge(&builder->anchors, map, key->value);
}

static struct node *build_map(struct builder *builder, const yaml_event_t *begin, unsigned depth)
{
	struct node *map = new_node(NODE_MAP, begin->start_mark), **end = &map->first, *last = NULL;
	bool flow = begin->data.mapping_start.style == YAML_FLOW_MAPPING_STYLE;
	yaml_event_t event;

	refuse_tag(builder, begin->start_mark, begin->data.mapping_start.tag);
	while (next_event(builder, &event)) {
		bool over = event.type == YAML_MAPPING_END_EVENT;
		struct node *key = over ? NULL : build(builder, &event, depth + 1);

		yaml_event_delete(&event);
		if (!key)
			break;
		if (next_event(builder, &event)) {
			key->value = build(builder, &event, depth + 1);
			yaml_event_delete(&event);
		}
		if (!key->value) {
			discard(builder, key);
			break;
		}
		if (flow && unclosed(last) && key->kind == NODE_TEXT && key->open &&
		    key->value->kind == NODE_TEXT && !key->value->text[0]) {
			join(last, key->text);
			discard(builder, key);
			continue;
		}
		if (!sound_key(builder, map, key)) {
			discard(builder, key);
			last = NULL;
			continue;
		}
		*end = key;
		end = &key->next;
		last = key->value;
		map->count++;
	}
	resolve_merge_key(builder, map);
	return map;
}

static struct node *anchored(struct builder *builder, struct node *node, const yaml_char_t *anchor)
{
	if (anchor && !builder->failed)
		builder->failed = !anchors_define(&builder->anchors, (const char *)anchor, node);
	return node;
}

static struct node *build_alias(struct builder *builder, const yaml_event_t *event, unsigned depth)
{
	struct node *node = anchors_expand(&builder->anchors,
					   (const char *)event->data.alias.anchor,
					   (unsigned)event->start_mark.line + 1,
					   (unsigned)event->start_mark.column + 1, depth);

	builder->failed |= !node;
	return node;
}

/* The node that begins with this event; NULL where the file cannot be understood from here on. */
static struct node *build(struct builder *builder, yaml_event_t *event, unsigned depth)
{
	if (depth > NESTING_MAX) {
		complain(builder->complaints, (unsigned)event->start_mark.line + 1,
			 (unsigned)event->start_mark.column + 1,
			 "values are nested too deeply; accepted: at most %d levels", NESTING_MAX);
		builder->failed = true;
		return NULL;
	}
	switch (event->type) {
	case YAML_SCALAR_EVENT:
		return anchored(builder, text_node(builder, event), event->data.scalar.anchor);
	case YAML_SEQUENCE_START_EVENT:
		return anchored(builder, build_list(builder, event, depth),
				event->data.sequence_start.anchor);
	case YAML_MAPPING_START_EVENT:
		return anchored(builder, build_map(builder, event, depth),
				event->data.mapping_start.anchor);
	default: return build_alias(builder, event, depth);
	}
}

/* ---- The document ---------------------------------------------------------------------------- */

static struct node *build_document(struct builder *builder)
{
	struct node *root = NULL;
	yaml_event_t event;
	bool over = false;

	for (unsigned documents = 0; !over && next_event(builder, &event);) {
		switch (event.type) {
		case YAML_DOCUMENT_START_EVENT:
			if (documents++) {
				complain_at(builder, event.start_mark,
					    "a second YAML document starts here; accepted: one "
					    "scenario per file");
				over = true;
			}
			break;
		case YAML_STREAM_START_EVENT:
		case YAML_DOCUMENT_END_EVENT: break;
		case YAML_STREAM_END_EVENT: over = true; break;
		default: root = build(builder, &event, 0); break;
		}
		yaml_event_delete(&event);
	}
	return root;
}

struct node *tree_read(const char *text, size_t size, struct complaints *complaints)
{
	struct builder builder = {.complaints = complaints, .anchors.complaints = complaints};

	if (!is_text(text, size, complaints))
		return NULL;
	/* libyaml accepts this character, and printable() does not. */
	const struct text valid = text_replace_invalid(text, size, "\uFEFF");

	builder.text = valid.bytes;
	builder.end = valid.bytes + valid.size;
	if (!yaml_parser_initialize(&builder.parser))
		out_of_memory();
	yaml_parser_set_encoding(&builder.parser, YAML_UTF8_ENCODING);
	yaml_parser_set_input_string(&builder.parser, (unsigned char *)valid.bytes, valid.size);
	struct node *root = build_document(&builder);
	yaml_parser_delete(&builder.parser);
	free(valid.bytes);
	anchors_free(&builder.anchors);
	tree_free(builder.discarded);
	if (!root && !complaints->count)
		complain(
			complaints, 0, 0,
			"the file is empty; accepted: a scenario, which begins with `scenario: %d`",
			SCENARIO_VERSION);
	if (builder.failed) {
		tree_free(root);
		return NULL;
	}
	return root;
}

struct node *tree_key(const struct node *map, const char *name)
{
	for (struct node *key = map && map->kind == NODE_MAP ? map->first : NULL; key;
	     key = key->next)
		if (!strcmp(key->text, name))
			return key;
	return NULL;
}

struct node *tree_find(const struct node *map, const char *name)
{
	struct node *key = tree_key(map, name);

	return key ? key->value : NULL;
}
