/// Character sets and collations: how strings are split into characters, compared and matched.
///
/// TiDB holds the strings of every character set, GBK included, as UTF-8 bytes, and does not always
/// validate them. Start with [dev.cairn.coprocessor.collation.Collation].
@NullMarked
package dev.cairn.coprocessor.collation;

import org.jspecify.annotations.NullMarked;
