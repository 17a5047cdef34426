/// Keys, key ranges, key encodings and checksums.
@NullMarked
package dev.cairn.base.bytes;

import org.jspecify.annotations.NullMarked;
