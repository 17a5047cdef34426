/// Tests of the caches and filters that speed up reads.
@NullMarked
package dev.cairn.mvcc.read;

import org.jspecify.annotations.NullMarked;
