/// Defines the messages between a store and PD. The server implements
/// [dev.cairn.store.report.PdGateway] over the PD client.
@NullMarked
package dev.cairn.store.report;

import org.jspecify.annotations.NullMarked;
