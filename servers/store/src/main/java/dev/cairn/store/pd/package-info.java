/// Defines the messages between a store and PD. The server implements
/// [dev.cairn.store.pd.PdGateway] over the PD client.
@NullMarked
package dev.cairn.store.pd;

import org.jspecify.annotations.NullMarked;
