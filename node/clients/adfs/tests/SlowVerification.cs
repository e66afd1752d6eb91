// Sends a request without a credential to a node, with a certificate check that takes longer than a node may, as it does
// on Windows without internet access. Prints the warning and the result: mono SlowVerification.exe URL

using System;
using System.Threading;
using Quorate.Adfs;

static class SlowVerification
{
    static void Main(string[] arguments)
    {
        CertificateCheck check = (certificate, chain, errors) =>
        {
            Thread.Sleep(Limits.NodeTimeout + TimeSpan.FromMilliseconds(500));
            return null;
        };
        try
        {
            new Node(arguments[0], check, Console.WriteLine).Post<CheckedIn>("/agent/v1/check-in", "-", new CheckIn());
        }
        catch (ClusterException error)
        {
            Console.WriteLine(error.Message);
        }
    }
}
