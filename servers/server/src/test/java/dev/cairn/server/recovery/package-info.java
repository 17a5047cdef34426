/// Tests of a store's survey.
@NullMarked
package dev.cairn.server.recovery;

import org.jspecify.annotations.NullMarked;
