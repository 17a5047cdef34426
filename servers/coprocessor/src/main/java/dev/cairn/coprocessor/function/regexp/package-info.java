/// The regular expression functions, with the syntax and matching rules of Go's RE2, which TiDB
/// uses. RE2/J does the matching, in linear time. `PatternTranslator` first reduces a pattern to
/// the syntax on which RE2/J and Go agree.
@NullMarked
package dev.cairn.coprocessor.function.regexp;

import org.jspecify.annotations.NullMarked;
