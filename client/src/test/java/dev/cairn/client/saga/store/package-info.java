/// Tests of the stored format of sagas.
@NullMarked
package dev.cairn.client.saga.store;

import org.jspecify.annotations.NullMarked;
