@NullMarked
package dev.cairn.mvcc.concurrency;

import org.jspecify.annotations.NullMarked;
