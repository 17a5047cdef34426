/// Not a public API: the stored records of sagas, and the transactions that change them.
@NullMarked
package dev.cairn.client.saga.internal;

import org.jspecify.annotations.NullMarked;
