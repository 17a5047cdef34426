package dev.cairn.client.feed;

import java.util.function.Consumer;
import kvproto.cairnpb.CallReceipt;

/// Takes the receipts of function calls from a raw feed.
public interface ReceiptListener extends Consumer<CallReceipt> {}
