/// Tests of sagas against an in-memory cluster.
@NullMarked
package dev.cairn.client.saga;

import org.jspecify.annotations.NullMarked;
