/*
 * Release 417869f identifies a finding by a line of prose, "PROTOCOL CHECKER: TEXT", with '#' in
 * place of each number. Known-findings files and campaign databases store these legacy signatures.
 * This module translates them with frozen tables, independently of the current messages.
 */
#ifndef SIM_SEARCH_LEGACY_SIGNATURE_H
#define SIM_SEARCH_LEGACY_SIGNATURE_H

#include "sim/run/verdict/finding.h"

/* The rule of a signature whose text is in no table. The text becomes the subject. */
#define LEGACY_UNCLASSIFIED "unclassified"

/* Translates `signature` into a pattern for legacy_signature_matches(). Returns false if it does
 * not have the form "PROTOCOL CHECKER: TEXT". */
bool legacy_signature_pattern(const char *signature, struct finding_key *pattern);
bool legacy_signature_matches(const struct finding_key *pattern, const struct finding_key *key);

/* Translates `signature` into a key, and fails likewise. The key equals that of a new run unless
 * the signature lacks part of the subject, such as the digits in an assertion. */
bool legacy_signature_key(const char *signature, struct finding_key *key);

#endif
