package dev.synod.node.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;

/**
 * Drops a flush if nothing was written since the last one. HTTP/2 flushes after each read, and TLS then asks
 * its engine for a record, which takes 3 % of the processor time of a call at an agent.
 */
public final class NeededFlushes extends ChannelOutboundHandlerAdapter {
    /** At first, nobody knows what was written before. */
    private boolean isNeeded = true;

    private NeededFlushes() {}

    /** Protects the handler for TLS, if the pipeline has one. */
    public static void addTo(ChannelPipeline pipeline) {
        ChannelHandlerContext tls = pipeline.context(SslHandler.class);
        if (tls != null) {
            pipeline.addAfter(tls.name(), null, new NeededFlushes());
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        isNeeded = true;
        context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (isNeeded) {
            isNeeded = false;
            context.flush();
        }
    }
}
