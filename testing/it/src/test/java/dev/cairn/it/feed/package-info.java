/// Change feeds and replication on real processes.
@NullMarked
package dev.cairn.it.feed;

import org.jspecify.annotations.NullMarked;
