/// Tests of the stored format of sagas.
@NullMarked
package dev.cairn.client.saga.internal;

import org.jspecify.annotations.NullMarked;
