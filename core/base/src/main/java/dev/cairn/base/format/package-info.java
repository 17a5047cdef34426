/// Format levels: which log entries, messages and files a cluster may use while its members run
/// different releases. Start at [dev.cairn.base.format.FormatLevel]; see also
/// docs/internals/compatibility.md.
@NullMarked
package dev.cairn.base.format;

import org.jspecify.annotations.NullMarked;
