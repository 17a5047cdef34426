/// The commands that read change feeds: `cairn watch` and `cairn replicate`.
@NullMarked
package dev.cairn.cli.feed;

import org.jspecify.annotations.NullMarked;
