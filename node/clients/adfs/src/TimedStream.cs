using System;
using System.Diagnostics;
using System.Net.Sockets;
using System.Threading;

namespace Quorate.Adfs
{
    /// A connection that is closed once it has waited Limits.NodeTimeout in total. Time between its calls does not
    /// count, because Windows can take much longer than that to verify a certificate.
    sealed class TimedStream : NetworkStream
    {
        readonly Stopwatch waited;

        TimedStream(Socket socket, Stopwatch waited) : base(socket)
        {
            this.waited = waited;
        }

        public TimeSpan Waited => waited.Elapsed;

        public static TimedStream Connect(Socket socket, Uri url)
        {
            var waited = new Stopwatch();
            Wait(socket, waited, () => socket.Connect(url.IdnHost, url.Port));
            return new TimedStream(socket, waited);
        }

        public override int Read(byte[] buffer, int offset, int size)
        {
            var count = 0;
            Wait(Socket, waited, () => count = base.Read(buffer, offset, size));
            return count;
        }

        public override void Write(byte[] buffer, int offset, int size) =>
            Wait(Socket, waited, () => base.Write(buffer, offset, size));

        static void Wait(Socket socket, Stopwatch waited, Action operation)
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (Limits.NodeTimeout - waited.Elapsed).Ticks));
            waited.Start();
            try
            {
                using (new Timer(_ => socket.Close(), null, left, Timeout.InfiniteTimeSpan)) operation();
            }
            finally
            {
                waited.Stop();
            }
        }
    }
}
